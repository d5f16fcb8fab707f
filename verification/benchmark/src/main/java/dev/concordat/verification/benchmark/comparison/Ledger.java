package dev.concordat.verification.benchmark.comparison;

import dev.concordat.verification.benchmark.app.Load;
import dev.concordat.verification.benchmark.app.Result;

/** How many transactions a deployment's databases must contain. One that failed may have committed. */
record Ledger(Range orders, Range payments, Range transfers) {

    static final Ledger EMPTY = new Ledger(new Range(0, 0), new Range(0, 0), new Range(0, 0));

    record Range(long min, long max) {

        Range plus(Result.Outcomes outcomes, long each) {
            return new Range(
                    min + each * outcomes.committed(), max + each * (outcomes.committed() + outcomes.failed()));
        }

        boolean contains(long value) {
            return min <= value && value <= max;
        }
    }

    Ledger plus(Load load, Result result) {
        return load instanceof Load.Transfer transfer
                ? new Ledger(orders, payments, transfers.plus(result.measured(), transfer.count()))
                : new Ledger(orders.plus(result.measured(), 1), payments.plus(result.payments(), 1), transfers);
    }

    boolean matches(long placed, long paid, long credited) {
        return orders.contains(placed) && payments.contains(paid) && transfers.contains(credited);
    }
}
