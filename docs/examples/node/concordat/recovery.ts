import { setTimeout as delay } from "node:timers/promises";
import type { Branches, Result } from "./branches.js";
import type { Branch } from "./context.js";
import type { Coordinators } from "./coordinators.js";
import type { Settings } from "./settings.js";

const MAX_INQUIRIES = 1_000;
/** A younger branch is expected to receive its order. */
const INQUIRY_AGE_MS = 1_000;

interface Order {
  id: string;
  action: string;
  coordinator: string;
  branches: Branch[];
}

interface Outcome extends Branch {
  outcome: "commit" | "abort" | "pending";
  forgottenBy?: string;
}

/** The background work. It ends a prepared branch only with the coordinators' decision, and never by a timer. */
export class Recovery {
  constructor(
    private readonly settings: Settings,
    private readonly coordinators: Coordinators,
    private readonly branches: Branches,
  ) {}

  /** Runs until the process exits, which is safe at any moment. */
  start(): void {
    void repeat("renew the lease", 5_000, () => this.coordinators.renewLease());
    void repeat("resolve branches in doubt", 1_000, () => this.resolveInDoubt());
    void repeat("purge the fence table", 3_600_000, () => this.purge());
    // One poll stays open while the other's order is executed.
    for (const slot of [0, 1]) {
      void repeat("poll for orders", 1_000, () => this.poll(slot));
    }
  }

  /** Each poll carries the results of the previous order. If they are lost, the order is delivered again. */
  private async poll(slot: number): Promise<never> {
    const poll = { participant: this.settings.name, channel: this.coordinators.instance, slot, timeout: "PT3S" };
    let report = {};
    while (true) {
      const { order } = await this.coordinators.post<{ order?: Order }>("/v1/polls", { ...poll, ...report });
      report = order ? { order: order.id, results: await this.execute(order) } : {};
    }
  }

  private async execute({ action, coordinator, branches }: Order): Promise<(Branch & { result: Result })[]> {
    if (coordinator !== this.settings.cluster || (action !== "prepare" && action !== "commit" && action !== "abort")) {
      console.warn("Ignored an unsupported order:", { action, coordinator });
      return [];
    }
    return Promise.all(
      branches.map(async ({ transaction, branch }) => ({
        transaction,
        branch,
        result: await this.executeOn({ transaction, branch }, action),
      })),
    );
  }

  private async executeOn(branch: Branch, action: "prepare" | "commit" | "abort"): Promise<Result> {
    try {
      return await this.branches[action](branch);
    } catch (error) {
      console.warn("Could not execute an order, and will retry:", { ...branch, action, error: String(error) });
      return "retry";
    }
  }

  /** Completes the branches that get no order, for example because their call's response was lost. */
  private async resolveInDoubt(): Promise<void> {
    const waiting = (await this.branches.listPrepared())
      .filter(({ age }) => age > INQUIRY_AGE_MS)
      .map(({ transaction, branch, age, timeout }) => ({ transaction, branch, expired: age > timeout }));
    while (waiting.length > 0) {
      for (const { transaction, branch, outcome } of await this.inquire(waiting.splice(0, MAX_INQUIRIES))) {
        if (outcome === "commit" || outcome === "abort") {
          await this.executeOn({ transaction, branch }, outcome);
        }
      }
    }
  }

  /** Deletes the old rows of forgotten transactions. Any other row still stops a repeated call from committing twice. */
  private async purge(): Promise<void> {
    let rows = await this.branches.listOldFenceRows(MAX_INQUIRIES);
    while (rows.length > 0) {
      const outcomes = await this.inquire(rows);
      await this.branches.deleteFenceRows(outcomes.filter(({ forgottenBy }) => forgottenBy === this.settings.cluster));
      rows = await this.branches.listOldFenceRows(MAX_INQUIRIES, rows.at(-1));
    }
  }

  private async inquire(branches: (Branch & { expired?: boolean })[]): Promise<Outcome[]> {
    const inquiries = branches.map((branch) => ({ ...branch, participant: this.settings.name }));
    const { outcomes } = await this.coordinators.post<{ outcomes: Outcome[] }>("/v1/outcomes", { inquiries });
    return outcomes;
  }
}

async function repeat(purpose: string, pause: number, task: () => Promise<void>): Promise<never> {
  while (true) {
    await task().catch((error) => console.warn(`Could not ${purpose}, and will retry: ${error.cause ?? error}`));
    await delay(pause);
  }
}
