package dev.concordat.verification.probe;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * A planned kill: the process to kill, and when.
 *
 * @param victim the role of the process to kill
 * @param moment the point that triggers the kill
 * @param step the step number, starting at 1, if the moment is a step
 * @param lag the delay after that moment; with zero, the process gets no further
 */
record KillPlan(Victim victim, KillPoint moment, int step, Duration lag) {

    /** Spreads the numbers, because the first values of {@link Random} are nearly equal for adjacent seeds. */
    private static final long SPREAD = 0x9E3779B97F4A7C15L;

    private static final int LAST_STEP = 12;
    private static final int LONGEST_LAG_MICROS = 20_000;

    /** The role of the process to kill. */
    enum Victim {
        INITIATOR,
        PARTICIPANT,
        LEADER,
        /** The MariaDB server of mixed plans. */
        DATABASE
    }

    /** Returns the kill with the given number. Consecutive numbers go through every victim at every moment. */
    static KillPlan numbered(long number, PlanOptions planOptions) {
        List<Victim> victims = Stream.of(Victim.values())
                .filter(victim -> planOptions.isMixed() || victim != Victim.DATABASE)
                .toList();
        List<KillPoint> moments = Stream.of(KillPoint.values())
                .filter(killPoint -> planOptions.isMixed() || !killPoint.isMixed())
                .toList();
        int index = Math.floorMod(number, victims.size());
        Victim victim = victims.get(index);
        // The ticket shop's runs have few kills, so each takes the next moment. The two sizes are coprime.
        long position = planOptions.isTicketShop() ? number : number / victims.size() - index;
        KillPoint killPoint = moments.get(Math.floorMod(position, moments.size()));
        // The initiator prepares its own branches without a prepare order.
        if (victim == Victim.INITIATOR
                && (killPoint == KillPoint.PREPARE_REQUESTED || killPoint == KillPoint.PREPARED)) {
            killPoint = KillPoint.STEP;
        }
        Random random = new Random((number + 1) * SPREAD);
        int step = 1 + random.nextInt(LAST_STEP);
        // A lag would outlast the short intervals that the moments of mixed plans aim at.
        long lag = killPoint.isMixed() || random.nextInt(3) == 0 ? 0 : random.nextInt(LONGEST_LAG_MICROS);
        return new KillPlan(victim, killPoint, step, Duration.ofNanos(lag * 1_000));
    }

    /** Returns a readable description. */
    String describe() {
        return victim + " dies " + (lag.isZero() ? "" : lag.toNanos() / 1_000 + " µs after ")
                + (moment == KillPoint.STEP ? "at step " + step : "at " + moment);
    }
}
