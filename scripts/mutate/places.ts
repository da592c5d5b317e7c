// Finds the places where a fault can be planted in a contract, and turns the text there into a choice between original
// and fault. Every fault has a number; the choice asks `mutated(number)` (SWITCH_SOURCE in schemata.ts). Only one fault
// is on at a time, so the faulty branch contains no further faults. The text therefore grows in proportion to the depth
// of an expression, not exponentially.
import { relativePath, type Edit, type Fault, type Kind, type Project } from "./faults.ts";
import { childrenOf, endOf, isConstant, isNumber, isPure, nameOf, startOf, typeOf, type Node } from "./syntax.ts";

const BOUNDARY: Record<string, string> = { "<": "<=", "<=": "<", ">": ">=", ">=": ">" };
const NEGATED: Record<string, string> = { "<": ">=", "<=": ">", ">": "<=", ">=": "<", "==": "!=", "!=": "==" };
/** Functions whose arguments may be in either order. */
const COMMUTATIVE = /^(?:min|max|saturating(?:Add|Mul))$/;
const TURNED: Record<string, string> = { Down: "Up", Up: "Down", Floor: "Ceil", Ceil: "Floor", min: "max", max: "min" };

const oneLine = (bytes: string) => Buffer.from(bytes, "latin1").toString("utf8").replace(/\s+/g, " ").trim();

/**
 * Finds all faults of one file; `newId` gives each its number. Offsets count bytes: `text` has one character for each
 * byte.
 */
export function findFaults(
  file: string,
  tree: Node,
  text: string,
  project: Project,
  newId: () => number,
): { faults: Fault[]; edits: Edit[]; imports: Set<string> } {
  const imports = new Set<string>();
  const faults: Fault[] = [];
  const edits: Edit[] = [];
  let subject = "";
  let ask = "mutated";

  const sourceOf = (node: { src: string }) => text.slice(startOf(node), endOf(node));
  const lineOf = (at: number) => text.slice(0, at).split("\n").length;

  type Write = (inner: string, isOn: string) => string;
  function plant(kind: Kind, at: { start: number; end: number }, was: string, becomes: string, write: Write): number {
    const id = newId();
    const change = becomes === "" ? `without ${oneLine(was)}` : `${oneLine(was)} → ${oneLine(becomes)}`;
    faults.push({ id, file, line: lineOf(at.start), subject, kind, change });
    const isOn = `${ask}(${id})`;
    edits.push({ id, ...at, write: (inner) => write(inner, isOn) });
    return id;
  }
  const placeOf = (node: { src: string }) => ({ start: startOf(node), end: endOf(node) });
  /** Replaces an expression by another one while the fault is on. */
  function replace(kind: Kind, node: Node, becomes: string): void {
    plant(kind, placeOf(node), sourceOf(node), becomes, (inner, isOn) => `(${isOn} ? ${becomes} : ${inner})`);
  }
  /** The text of a node with one part changed. */
  function withPart(node: Node, part: { src: string }, changed: string): string {
    return text.slice(startOf(node), startOf(part)) + changed + text.slice(endOf(part), endOf(node));
  }

  // Statements

  function statementPlace(node: Node) {
    return { start: startOf(node), end: text.indexOf(";", endOf(node) - 1) + 1 };
  }
  function remove(node: Node): void {
    const place = statementPlace(node);
    const was = text.slice(place.start, place.end);
    plant("statement", place, was, "", (inner, isOn) => `{ if (!${isOn}) { ${inner} } }`);
  }
  function instead(kind: Kind, statement: Node, becomes: string): void {
    const place = statementPlace(statement);
    const write: Write = (inner, isOn) => `{ if (${isOn}) { ${becomes}; } else { ${inner} } }`;
    plant(kind, place, text.slice(place.start, place.end - 1), becomes, write);
  }

  function visitExpressionStatement(node: Node): void {
    const expression = node.expression!;
    const call = expression.nodeType === "FunctionCall" ? nameOf(expression.expression) : "";
    if (call === "require" || call === "assert") {
      const condition = expression.arguments![0]!;
      const was = `require(${sourceOf(condition)})`;
      plant("require", placeOf(condition), was, "", (inner, isOn) => `((${inner}) || ${isOn})`);
      visitCondition(condition, "&&");
      return;
    }
    // A reference to storage must be set on every path, so its assignment is never removed, not even in a tuple.
    if (!/ storage pointer\b/.test(typeOf(expression.leftHandSide ?? expression))) remove(node);
    if (expression.nodeType === "Assignment" && (expression.operator === "+=" || expression.operator === "-=")) {
      const [left, right] = [sourceOf(expression.leftHandSide!), sourceOf(expression.rightHandSide!)];
      instead("sign", node, `${left} ${expression.operator === "+=" ? "-=" : "+="} ${right}`);
    }
    if (expression.nodeType === "FunctionCall" && typeOf(expression) === "tuple()") visitCall(expression, node);
    else visit(expression);
  }

  function visitIf(node: Node): void {
    const { condition, trueBody, falseBody } = node as Required<Node>;
    const only =
      trueBody.nodeType === "Block" && trueBody.statements?.length === 1 ? trueBody.statements[0]! : trueBody;
    if (only.nodeType === "RevertStatement" && !falseBody) {
      const was = `if (${sourceOf(condition)}) ${sourceOf(only)}`;
      plant("require", placeOf(condition), was, "", (inner, isOn) => `((${inner}) && !${isOn})`);
      visitCondition(condition, "||");
      return;
    }
    visitCondition(condition);
    visit(trueBody);
    if (falseBody) visit(falseBody);
  }

  function visitLoop(node: Node): void {
    if (node.condition) visitCondition(node.condition);
    visit(node.body!);
  }

  // Conditions

  /**
   * Plants faults in a condition and its parts. `refusing`: the condition guards a revert, and so does each part that
   * this operator joins. These parts are not negated: that would refuse every ordinary call, which any test notices.
   */
  function visitCondition(node: Node, refusing?: "&&" | "||"): void {
    const operator = node.nodeType === "BinaryOperation" ? node.operator! : "";
    if (node.nodeType === "TupleExpression") visitCondition(childrenOf(node)[0]!, refusing);
    else if (operator === "&&" || operator === "||") {
      for (const part of [node.leftExpression!, node.rightExpression!])
        visitCondition(part, operator === refusing ? refusing : undefined);
    } else if (operator in NEGATED) visitComparison(node, refusing === undefined);
    else {
      const write: Write = (inner, isOn) => `((${inner}) != ${isOn})`;
      if (refusing === undefined) plant("comparison", placeOf(node), sourceOf(node), `!(${sourceOf(node)})`, write);
      visit(node);
    }
  }

  function visitComparison(node: Node, canNegate: boolean, hasBoundary = true): void {
    const [left, right, operator] = [node.leftExpression!, node.rightExpression!, node.operator!];
    const [a, b] = [sourceOf(left), sourceOf(right)];
    const boundary = BOUNDARY[operator];
    if (boundary !== undefined && hasBoundary) {
      const [was, becomes] = [sourceOf(node), `${a} ${boundary} ${b}`];
      // The fault makes a difference only if both sides are equal. It is asked for only then, so tests that never get
      // there need not run.
      const write: Write = (inner, isOn) =>
        !isPure(node)
          ? `(${isOn} ? ${becomes} : ${inner})`
          : boundary.length === 2
            ? `(${inner} || ((${a}) == (${b}) && ${isOn}))`
            : `(${inner} && !((${a}) == (${b}) && ${isOn}))`;
      plant("comparison", placeOf(node), was, becomes, write);
    }
    if (canNegate) {
      const write: Write = (inner, isOn) => `((${inner}) != ${isOn})`;
      plant("comparison", placeOf(node), sourceOf(node), `${a} ${NEGATED[operator]!} ${b}`, write);
    }
    // `x < 9` is the same as `x <= 8`, the boundary fault of `x < 8`. With <= and > the next number is a fault of its
    // own.
    if ((operator === "<=" || operator === ">") && isConstant(right))
      replace("constant", node, withPart(node, right, `(${b} + 1)`));
    for (const part of [left, right]) if (!isConstant(part)) visit(part);
  }

  // Values

  function visitArithmetic(node: Node): void {
    const [left, right, operator] = [node.leftExpression!, node.rightExpression!, node.operator!];
    const [a, b] = [sourceOf(left), sourceOf(right)];
    if (operator === "+" || operator === "-") replace("sign", node, `${a} ${operator === "+" ? "-" : "+"} ${b}`);
    if (operator === "/" && isNumber(node) && isPure(node)) {
      const [one, none] = typeOf(node).startsWith("int") ? ["int8(1)", "int8(0)"] : ["1", "0"];
      const write: Write = (inner, isOn) => `(${inner} + ((${a}) % (${b}) != 0 && ${isOn} ? ${one} : ${none}))`;
      plant("rounding", placeOf(node), sourceOf(node), `${a} / ${b}, rounded up`, write);
    }
    if (operator === "/" || operator === "%") replace("operand", node, `${b} ${operator} ${a}`);
    for (const part of [left, right]) {
      if (isConstant(part)) replace("constant", node, withPart(node, part, `(${sourceOf(part)} + 1)`));
      else visit(part);
    }
  }

  function visitCall(node: Node, statement?: Node): void {
    const callee = node.expression!;
    const parts = node.arguments ?? [];
    const name = nameOf(callee);
    const change = (kind: Kind, becomes: string) =>
      statement ? instead(kind, statement, becomes) : replace(kind, node, becomes);
    if (node.kind === "functionCall") {
      if (name === "min" || name === "max")
        change("minmax", withPart(node, callee, sourceOf(callee).replace(/\w+$/, TURNED[name]!)));
      turnRounding(node, callee, name, change);
      const last = parts.findLastIndex((part, i) => i > 0 && areAlike(parts[i - 1]!, part));
      const isOwn = project.functions.has(callee.referencedDeclaration ?? -1);
      if (last > 0 && isOwn && !COMMUTATIVE.test(name) && !node.names?.length) {
        const [a, b] = [parts[last - 1]!, parts[last]!];
        change("operand", withPart(node, { src: span(a, b) }, `${sourceOf(b)}, ${sourceOf(a)}`));
      }
    }
    if (callee.nodeType !== "Identifier") childrenOf(callee).forEach(visit);
    for (const part of parts) {
      if (node.kind !== "typeConversion" || !isConstant(part)) visit(part);
      // Only in conversions to numbers: an address or bytes need a constant of the right size.
      else if (isNumber(node)) replace("constant", node, withPart(node, part, `(${sourceOf(part)} + 1)`));
    }
  }

  const span = (a: Node, b: Node) => `${startOf(a)}:${endOf(b) - startOf(a)}`;
  function areAlike(a: Node, b: Node): boolean {
    return !isConstant(a) && !isConstant(b) && typeOf(a) === typeOf(b) && sourceOf(a) !== sourceOf(b);
  }

  /**
   * Plants a fault that rounds the other way, by the other function of a pair such as `toSharesUp` and `toSharesDown`.
   * For `mulDiv` it adds or subtracts one unit if there is a remainder.
   */
  function turnRounding(node: Node, callee: Node, name: string, change: (kind: Kind, becomes: string) => void): void {
    const [, stem, direction] = /^(\w+)(Down|Up)$/.exec(name) ?? [];
    if (stem === undefined || direction === undefined) return;
    const other = stem + TURNED[direction]!;
    const [x, y, z] = (node.arguments ?? []).map(sourceOf);
    if (stem === "mulDiv" && isPure(node)) {
      const sign = direction === "Down" ? "+" : "-";
      const write: Write = (inner, isOn) => `(${inner} ${sign} (mulmod(${x}, ${y}, ${z}) != 0 && ${isOn} ? 1 : 0))`;
      plant("rounding", placeOf(node), sourceOf(node), withPart(node, callee, other), write);
      return;
    }
    const own = project.functions.get(callee.referencedDeclaration ?? -1);
    const turned = [...project.functions.values()].find((one) => one.scope === own?.scope && one.name === other);
    if (turned === undefined) return;
    let called = other;
    if (callee.nodeType === "Identifier" && turned.file !== file) {
      called = `turned_${other}`;
      imports.add(`import {${other} as ${called}} from "${relativePath(file, turned.file)}";`);
    }
    change("rounding", withPart(node, callee, sourceOf(callee).replace(/\w+$/, called)));
  }

  function visitConstant(node: Node): void {
    const declared = project.constants.get(node.referencedDeclaration ?? -1);
    if (declared === undefined) return;
    if (declared.fault === undefined) {
      const { value, ...where } = declared;
      declared.fault = { id: newId(), ...where, kind: "constant", change: `${value} → ${value} + 1` };
      faults.push(declared.fault);
    }
    const { id } = declared.fault;
    const isOn = `${ask}(${id})`;
    edits.push({ id, ...placeOf(node), write: (inner) => `(${isOn} ? ${inner} + 1 : ${inner})` });
  }

  function visitConditional(node: Node): void {
    const { condition, trueExpression, falseExpression } = node as Required<Node>;
    const sides = [condition.leftExpression, condition.rightExpression].map((side) => side && sourceOf(side)).sort();
    // With `<=` instead of `<`, `a < b ? a : b` gives the same value, so its boundary is no fault.
    const isChoice = [trueExpression, falseExpression].map(sourceOf).sort().join("\n") === sides.join("\n");
    if (isChoice) visitComparison(condition, true, false);
    else visitCondition(condition);
    visit(trueExpression);
    visit(falseExpression);
  }

  const visitParts = (node: Node): void => childrenOf(node).forEach(visit);
  const leave = (): void => undefined;
  const visits: Record<string, (node: Node) => void> = {
    ExpressionStatement: visitExpressionStatement,
    EmitStatement: remove,
    IfStatement: visitIf,
    ForStatement: visitLoop,
    WhileStatement: visitLoop,
    RevertStatement: leave,
    InlineAssembly: leave,
    VariableDeclaration: leave,
    ElementaryTypeNameExpression: leave,
    NewExpression: leave,
    Conditional: visitConditional,
    FunctionCall: (node: Node) => visitCall(node),
    TryStatement(node) {
      // The expression after `try` must stay a call, so only its arguments are changed.
      for (const part of childrenOf(node)) (part === node.externalCall ? part.arguments! : [part]).forEach(visit);
    },
    BinaryOperation(node) {
      if (node.operator! in NEGATED || node.operator === "&&" || node.operator === "||") visitCondition(node);
      else visitArithmetic(node);
    },
    Assignment: (node) => visit(node.rightHandSide!),
    Literal(node) {
      if (node.kind !== "bool") return;
      const write: Write = (inner, isOn) => `(${inner} != ${isOn})`;
      plant("constant", placeOf(node), sourceOf(node), node.value === "true" ? "false" : "true", write);
    },
    Identifier: visitConstant,
    MemberAccess(node) {
      visitConstant(node);
      visitParts(node);
    },
  };
  function visit(node: Node): void {
    if (isConstant(node)) replace("constant", node, `(${sourceOf(node)} + 1)`);
    else (visits[node.nodeType] ?? visitParts)(node);
  }

  /** Plants a fault that lets everybody call a function that is restricted to a role. */
  function visitRole(node: Node): void {
    const role = node.modifiers?.find(({ modifierName }) => modifierName.name === "restricted");
    if (role === undefined) return;
    const brace = startOf(node.body!);
    const write: Write = (inner, isOn) => `${inner} if (!${isOn}) { _checkCanCall(_msgSender(), _msgData()); }`;
    const id = plant("require", { start: brace, end: brace + 1 }, "restricted", "", write);
    edits.push({ id, ...placeOf(role), write: () => "" });
  }

  for (const top of tree.nodes ?? []) {
    const inside = top.nodeType === "ContractDefinition" ? top.nodes! : [top];
    for (const node of inside.filter(({ body }) => body)) {
      subject = [top, node]
        .filter((one, i) => i === 1 || one !== node)
        .map((one) => one.name || one.kind || "")
        .join(".");
      ask = node.stateMutability === "pure" ? "mutatedPure" : "mutated";
      visitRole(node);
      visit(node.body!);
    }
  }
  return { faults, edits, imports };
}
