package dev.concordat.verification.chaos.oracle;

/** Blocking waits for clients, which end early with an exception if the run is interrupted. */
public final class Sleep {

    private Sleep() {}

    /** Sleeps for the given time. */
    public static void millis(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    /** Waits for a thread to terminate. */
    static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
