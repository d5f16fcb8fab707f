import { serializeItem } from "structured-headers";

/** An HTTP response that has not been sent yet. */
export interface Reply {
  status: number;
  headers?: Record<string, string>;
  body?: unknown;
}

/** An error for the caller. With an `abort` reason, the caller's transaction aborts even if it catches the error. */
export class Problem extends Error {
  constructor(
    readonly status: number,
    readonly slug: string,
    detail: string,
    readonly abort?: string,
  ) {
    super(detail);
  }
}

/** Converts an error to a response. An unexpected error is logged, and hidden from the caller. */
export function errorReply(error: unknown): Reply {
  if (!(error instanceof Problem)) {
    console.error("A call failed:", error);
    return errorReply(new Problem(500, "internal-error", "The call failed. The service's log has the cause."));
  }
  const { status, slug, message, abort } = error;
  const cause = new Map([["cause", message]]);
  return {
    status,
    headers: {
      "Content-Type": "application/problem+json",
      ...(status === 503 && { "Retry-After": "1" }),
      ...(abort && { "Concordat-Abort": serializeItem(abort, cause) }),
      ...(slug === "branch-refused" && { "Concordat-Refusal": serializeItem(slug, cause) }),
    },
    body: { type: `urn:concordat:problem:${slug}`, status, detail: message },
  };
}
