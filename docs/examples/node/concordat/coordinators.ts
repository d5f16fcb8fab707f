import { randomUUID } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { Problem } from "./reply.js";
import type { Settings } from "./settings.js";

/** Outlasts an election. */
const RETRY_BUDGET_MS = 10_000;
const RETRY_PAUSE_MS = 250;
const REQUEST_TIMEOUT_MS = 5_000;

/** The client of the coordinators' API. A rejection throws a `Problem`; after any other error the effect is unknown. */
export class Coordinators {
  readonly instance = randomUUID();
  private readonly verified = new Set<string>();
  private preferred = 0;
  private closedUntil = Number.POSITIVE_INFINITY;

  constructor(private readonly settings: Settings) {}

  /** False before the first lease, and while a cluster that was restored from a backup decides nothing new. */
  isOpen(): boolean {
    return performance.now() >= this.closedUntil;
  }

  renewLease(): Promise<void> {
    return this.atAnyNode((node) => this.register(node));
  }

  post<T>(path: string, body: object): Promise<T> {
    return this.atAnyNode(async (node) => {
      // A node of another cluster would return `abort` for transactions that ours has committed.
      if (!this.verified.has(node)) {
        await this.register(node);
      }
      return this.send<T>(node, "POST", path, body);
    });
  }

  private async register(node: string): Promise<void> {
    const { name, cluster } = this.settings;
    const path = `/v1/participants/${name}/instances/${this.instance}`;
    const lease = await this.send<{ cluster: string; closedFor?: string }>(node, "PUT", path, {
      channel: this.instance,
    });
    if (lease.cluster !== cluster) {
      this.verified.delete(node);
      const detail = `${node} belongs to the cluster '${lease.cluster}', not '${cluster}'. Correct the settings.`;
      throw new Problem(409, "foreign-cluster", detail);
    }
    this.verified.add(node);
    this.closedUntil = performance.now() + milliseconds(lease.closedFor ?? "PT0S");
  }

  /** Tries the nodes in turn. Every request of the API is safe to repeat. */
  private async atAnyNode<T>(request: (node: string) => Promise<T>): Promise<T> {
    const nodes = this.settings.coordinators;
    const deadline = performance.now() + RETRY_BUDGET_MS;
    while (true) {
      const index = this.preferred;
      try {
        return await request(nodes[index] as string);
      } catch (error) {
        this.preferred = (index + 1) % nodes.length;
        if (error instanceof Problem || performance.now() > deadline) {
          throw error;
        }
        await delay(RETRY_PAUSE_MS);
      }
    }
  }

  private async send<T>(node: string, method: string, path: string, body: object): Promise<T> {
    const { token } = this.settings;
    const response = await fetch(node.replace(/\/$/, "") + path, {
      method,
      headers: { "Content-Type": "application/json", ...(token && { Authorization: `Bearer ${token}` }) },
      body: JSON.stringify(body),
      redirect: "error",
      signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
    });
    const { ok, status, headers } = response;
    const text = await response.text();
    if (ok) {
      return JSON.parse(status === 204 ? "{}" : text);
    }
    if (status < 500 && status !== 429 && headers.get("Content-Type")?.startsWith("application/problem+json")) {
      const { type, detail } = JSON.parse(text);
      throw new Problem(status, type.split("/").pop(), detail);
    }
    throw new Error(`${node} responded ${status}: ${text}`);
  }
}

/** Converts a coordinator's duration, such as `PT1M2.5S`. */
export function milliseconds(duration: string): number {
  const match = /^PT(?:(\d+)H)?(?:(\d+)M)?(?:([\d.]+)S)?$/.exec(duration);
  if (!match) {
    throw new Error(`A coordinator returned the malformed duration ${duration}.`);
  }
  const [, hours = 0, minutes = 0, seconds = 0] = match;
  return Math.ceil((Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds)) * 1000);
}
