package dev.concordat.protocol.internal;

import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Derives wire forms from Java names, which therefore must not change: {@code READ_ONLY} is {@code read-only}. */
public final class EnumNames {

    private static final Map<String, String> WIRE_FORMS = new ConcurrentHashMap<>();

    private EnumNames() {}

    public static String wireForm(Enum<?> constant) {
        return WIRE_FORMS.computeIfAbsent(
                constant.name(), name -> name.toLowerCase(Locale.ROOT).replace('_', '-'));
    }
}
