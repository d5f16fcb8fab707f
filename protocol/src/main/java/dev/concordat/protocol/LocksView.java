package dev.concordat.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Wire record: one page of locks, sorted by name.
 *
 * @param next the value of {@code after} for the next page; null on the last page
 */
public record LocksView(List<LockView> items, @Nullable String next) {}
