// Reads and verifies the request headers.
import { createHmac, randomBytes, timingSafeEqual } from "node:crypto";
import { type Item, type Parameters, parseItem, serializeBareItem, Token } from "structured-headers";
import { Problem } from "./reply.js";
import type { Settings } from "./settings.js";

const SIGNED = "branch cluster cut held-by origin prepare rules saga-timeout sent snapshots steps timeout".split(" ");
const ULID_DIGITS = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
const MAX_SIGNATURE_AGE_MS = 300_000;
const MAX_ID_LEAD_MS = 3_600_000;

export interface Branch {
  transaction: string;
  branch: string;
}

/** The content of `Concordat-Transaction`. The call's id is also that of its branch. */
export interface Context extends Branch {
  /** Present for a plain REST caller, which does not sign. */
  ticket: string | undefined;
  parameters: Parameters;
}

export function parseContext(header: string): Context {
  const [id, parameters] = parse(header);
  const transaction = String(id).toUpperCase();
  const ticket = parameters.get("ticket")?.toString();
  const branch = ticket === undefined ? String(parameters.get("branch") ?? "") : `r${randomBytes(8).toString("hex")}`;
  if (
    !/^[0-7][0-9A-HJKMNP-TV-Z]{25}$/.test(transaction) ||
    !/^[A-Za-z0-9]+(\.[A-Za-z0-9]+)*$/.test(branch) ||
    branch.length > 32
  ) {
    throw malformed();
  }
  return { transaction, branch, ticket, parameters };
}

/** Rejects a forged or unsupported context. Only the coordinators can check a ticket. */
export function checkContext(context: Context, { cluster, secrets }: Settings): void {
  const { transaction, ticket, parameters } = context;
  if (ticket === undefined && !secrets.some((secret) => isSigned(context, secret))) {
    const detail = "The signature is missing, wrong or too old. Compare the services' secrets and clocks.";
    throw new Problem(403, "invalid-signature", detail, "invalid-signature");
  }
  if (parameters.has("steps")) {
    throw new Problem(400, "invalid-request", "This service does not support sagas. Call it in a global transaction.");
  }
  if (String(parameters.get("cluster") ?? cluster) !== cluster) {
    throw new Problem(409, "unknown-cluster", `This service uses only the cluster '${cluster}'. Begin there.`);
  }
  // The coordinators would not abort such a transaction, so its rows would stay locked.
  const created = [...transaction.slice(0, 10)].reduce((time, digit) => time * 32 + ULID_DIGITS.indexOf(digit), 0);
  if (created > Date.now() + MAX_ID_LEAD_MS) {
    throw new Problem(400, "id-from-the-future", "The transaction id is over an hour ahead. Correct the clocks.");
  }
}

/** Returns the milliseconds that are left to a signed call. */
export function timeoutOf({ parameters }: Context): number {
  const timeout = parameters.get("timeout");
  if (typeof timeout !== "number" || !Number.isInteger(timeout) || timeout < 0) {
    throw malformed();
  }
  return timeout;
}

/** Rejects a `Concordat-Read-Only` header that belongs to a consistent read. */
export function checkMarker(header: string): void {
  const [, parameters] = parse(header);
  if (parameters.has("cut")) {
    const detail = "This service does not support consistent reads. Call it outside the read.";
    throw new Problem(409, "not-in-snapshot", detail, "not-in-snapshot");
  }
}

function isSigned({ transaction, parameters }: Context, secret: string): boolean {
  const hmac = createHmac("sha256", secret).update(`concordat-transaction:"${transaction}"`);
  for (const name of SIGNED) {
    const value = parameters.get(name);
    if (value !== undefined) {
      hmac.update(`;${name}=${serializeBareItem(value instanceof Token ? value.toString() : value)}`);
    }
  }
  const expected = Buffer.from(hmac.digest("hex"));
  const actual = Buffer.from(String(parameters.get("signature")));
  const age = Math.abs(Date.now() - Number(parameters.get("sent")) * 1000);
  return actual.length === expected.length && timingSafeEqual(actual, expected) && age <= MAX_SIGNATURE_AGE_MS;
}

function parse(header: string): Item {
  try {
    return parseItem(header);
  } catch {
    throw malformed();
  }
}

function malformed(): Problem {
  return new Problem(400, "invalid-request", "The context is malformed. Send it once, unchanged and with its quotes.");
}
