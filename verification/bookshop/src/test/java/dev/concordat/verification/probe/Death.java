package dev.concordat.verification.probe;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * A planned kill: the process to kill during a run, and when.
 *
 * @param victim the role of the process to kill
 * @param moment the point that triggers the kill
 * @param step the step number, starting at 1, if the moment is a step
 * @param lag the delay after that moment; with zero, the process gets no further
 */
record Death(Victim victim, Moment moment, int step, Duration lag) {

    private static final List<Moment> USUAL =
            List.of(Moment.WORK_DONE, Moment.OUTCOME_KNOWN, Moment.TOLD, Moment.OBEYED);
    private static final List<Moment> OF_CONVERSATIONS =
            List.of(Moment.WORK_DONE, Moment.ASKED_TO_PREPARE, Moment.PREPARED, Moment.TOLD, Moment.OBEYED);
    /** Spreads the seeds, because the first values of {@link Random} are nearly equal for adjacent seeds. */
    private static final long SPREAD = 0x9E3779B97F4A7C15L;

    private static final int LONGEST_LAG_MICROS = 20_000;

    /** The role of the process to kill. */
    enum Victim {
        INITIATOR,
        PARTICIPANT,
        LEADER,
        /** The MariaDB server of mixed plans. */
        DATABASE
    }

    /** Returns the victims of consecutive seeds. */
    static List<Victim> victims(Repertoire repertoire) {
        List<Victim> victims = new ArrayList<>(List.of(Victim.INITIATOR, Victim.PARTICIPANT, Victim.LEADER));
        if (repertoire.isMixed()) {
            victims.addAll(List.of(Victim.DATABASE, Victim.INITIATOR, Victim.PARTICIPANT, Victim.DATABASE));
        }
        return victims;
    }

    /** Derives the kill from a plan, deterministically. */
    static Death in(Plan plan) {
        Random random = new Random(plan.seed() * SPREAD);
        List<Victim> victims = victims(Repertoire.chosen());
        Victim victim = victims.get(Math.floorMod(plan.seed(), victims.size()));
        int steps = 2 + 4 * (int) plan.steps().stream().flatMap(Step::all).count();
        List<Moment> later = plan.converses() && victim != Victim.INITIATOR ? OF_CONVERSATIONS : USUAL;
        Moment moment = random.nextBoolean() ? Moment.STEP : later.get(random.nextInt(later.size()));
        int step = 1 + random.nextInt(steps);
        long lag = random.nextInt(3) == 0 ? 0 : random.nextInt(LONGEST_LAG_MICROS);
        return new Death(victim, moment, step, Duration.ofNanos(lag * 1_000));
    }

    /** Returns a readable description. */
    String told() {
        return victim + " dies " + (lag.isZero() ? "" : lag.toNanos() / 1_000 + " µs after ")
                + (moment == Moment.STEP ? "at step " + step : "at " + moment);
    }
}
