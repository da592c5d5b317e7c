import ts from "typescript";

import type { TextFile } from "./files.ts";

// A file's URL encodes spaces, accents, # and %, and its path does not. Whoever takes one for the other fails only in a
// folder with such a name.

const FILE_URL = /^(?:import\.meta\.(?:url|resolve\()|pathToFileURL\()/;
const PATH = /^(?:(?:path\.)?(?:join|resolve)\(|fileURLToPath\(|import\.meta\.(?:dirname|filename))/;

/** The places that take a file's URL for a path, or a path for a URL. It follows variables within a file. */
export function mixedFileUrls(files: TextFile[]): string[] {
  return files
    .filter(({ text }) => /\bpathname\b|file:\/\/|\bimport\((?!")/.test(text))
    .flatMap(({ path, text }) => {
      const source = ts.createSourceFile(path, text, ts.ScriptTarget.Latest, true);
      const nodes: ts.Node[] = [source];
      for (const node of nodes) ts.forEachChild(node, (child) => void nodes.push(child));
      const values = Map.groupBy(nodes.filter(ts.isVariableDeclaration), ({ name }) => name.getText());
      const comesFrom = (origin: RegExp, node: ts.Node | undefined, depth = 0): boolean => {
        if (node === undefined || depth > 8) return false;
        const any = (sources: readonly (ts.Node | undefined)[] = []) =>
          sources.some((one) => comesFrom(origin, one, depth + 1));
        if (ts.isIdentifier(node)) return any(values.get(node.text)?.map(({ initializer }) => initializer));
        if (ts.isNewExpression(node)) return node.expression.getText() === "URL" && any(node.arguments);
        return origin.test(node.getText());
      };
      return nodes.flatMap((node) => {
        const remedy = comesFrom(FILE_URL, pathnameOwner(node))
          ? "fileURLToPath()"
          : comesFrom(PATH, importedBy(node)) || joinsScheme(node)
            ? "pathToFileURL()"
            : undefined;
        return remedy ? `${path}:${source.getLineAndCharacterOfPosition(node.end).line + 1}: use ${remedy}` : [];
      });
    });
}

/** The `a` of `a.pathname` and of `{ pathname } = a`. */
function pathnameOwner(node: ts.Node): ts.Node | undefined {
  if (ts.isPropertyAccessExpression(node) && node.name.text === "pathname") return node.expression;
  const isTaken = ts.isBindingElement(node) && (node.propertyName ?? node.name).getText() === "pathname";
  return isTaken ? node.parent.parent.initializer : undefined;
}

function importedBy(node: ts.Node): ts.Node | undefined {
  return ts.isCallExpression(node) && node.expression.kind === ts.SyntaxKind.ImportKeyword
    ? node.arguments[0]
    : undefined;
}

/** Whether a text is put after `file://`. */
function joinsScheme(node: ts.Node): boolean {
  const isJoined =
    ts.isTemplateHead(node) ||
    ts.isTemplateMiddle(node) ||
    (ts.isStringLiteral(node) &&
      ts.isBinaryExpression(node.parent) &&
      node.parent.operatorToken.kind === ts.SyntaxKind.PlusToken);
  return isJoined && /file:\/\/\/?$/.test(node.text);
}
