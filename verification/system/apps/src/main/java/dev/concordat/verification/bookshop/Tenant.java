package dev.concordat.verification.bookshop;

import org.jspecify.annotations.Nullable;

/** Holds the current thread's tenant. */
public final class Tenant {

    private static final ThreadLocal<@Nullable String> CURRENT = new ThreadLocal<>();

    private Tenant() {}

    /** Runs the work with the given tenant as the current one. */
    public static void runAs(String tenant, Runnable work) {
        String previous = CURRENT.get();
        CURRENT.set(tenant);
        try {
            work.run();
        } finally {
            if (previous == null) {
                CURRENT.remove();
            } else {
                CURRENT.set(previous);
            }
        }
    }

    static @Nullable String current() {
        return CURRENT.get();
    }
}
