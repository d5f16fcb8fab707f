package dev.concordat.participant.internal.idempotency;

import org.jspecify.annotations.Nullable;

/** Holds an argument type whose full name is part of a golden hash, so this class must not be moved or renamed. */
public final class StoredFormatTest {

    public record Deposit(int cents, @Nullable Object note) {}

    private StoredFormatTest() {}
}
