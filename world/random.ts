export { randomOf } from "../server/model/risk/random.ts";
