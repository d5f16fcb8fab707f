package dev.concordat.verification.chaos.schedule;

/**
 * A fault and its timing.
 *
 * @param atSeconds the start, relative to the start of the round
 * @param seconds the duration
 * @param fault the fault to inject
 */
public record Step(int atSeconds, int seconds, Fault fault) {

    public Step {
        if (atSeconds < 0 || seconds < 0) {
            throw new IllegalArgumentException("a step lies in its round");
        }
    }

    int endSeconds() {
        return atSeconds + seconds;
    }

    @Override
    public String toString() {
        return "+%ds for %ds: %s %s".formatted(atSeconds, seconds, fault.kind(), fault);
    }
}
