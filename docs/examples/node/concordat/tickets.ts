// The requests that a plain REST caller's call needs.
import { parseItem } from "structured-headers";
import type { Context } from "./context.js";
import { type Coordinators, milliseconds } from "./coordinators.js";
import { Problem } from "./reply.js";

/** The problems that concern the caller. Others, such as a wrong token, concern this service's operator. */
const RELAYED = ["invalid-request", "invalid-ticket", "too-large", "transaction-aborted", "transaction-committed"];

/** Checks the ticket, and returns the milliseconds that are left to its transaction. */
export async function checkTicket(coordinators: Coordinators, { transaction, ticket }: Context): Promise<number> {
  try {
    const view = await coordinators.post<{ timeLeft: string }>(`/v1/transactions/${transaction}/ticket`, { ticket });
    return milliseconds(view.timeLeft);
  } catch (error) {
    throw relay(error, new Problem(503, "unavailable", "The ticket could not be checked. Repeat the call."));
  }
}

/** Has the call counted and its branch enlisted. Roll nothing back if this fails: the report may have been logged. */
export async function reportCall(
  coordinators: Coordinators,
  { transaction, ticket, branch }: Context,
  participant: string,
): Promise<void> {
  const branches = [{ branch, participant, vote: "prepared" }];
  try {
    await coordinators.post(`/v1/transactions/${transaction}/calls`, { ticket, call: branch, participant, branches });
  } catch (error) {
    throw relay(error, new Problem(504, "outcome-unknown", "The call may have been counted. Abort the transaction."));
  }
}

/** Aborts the transaction with the cause in a `Concordat-Refusal`. If this is lost, the call is merely not counted. */
export async function reportRefusal(
  coordinators: Coordinators,
  { transaction, ticket, branch }: Context,
  participant: string,
  refusal: string,
): Promise<void> {
  const veto = parseItem(refusal)[1].get("cause");
  try {
    await coordinators.post(`/v1/transactions/${transaction}/calls`, { ticket, call: branch, participant, veto });
  } catch (error) {
    // The coordinators confirm a veto with 409.
    if (!(error instanceof Problem && error.status === 409)) {
      console.warn("Could not report a refused call:", error);
    }
  }
}

function relay(error: unknown, otherwise: Problem): Problem {
  if (error instanceof Problem && RELAYED.includes(error.slug)) {
    return error;
  }
  console.warn("A request to the coordinators failed:", error);
  return otherwise;
}
