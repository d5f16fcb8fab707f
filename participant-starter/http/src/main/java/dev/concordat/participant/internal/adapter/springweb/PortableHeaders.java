package dev.concordat.participant.internal.adapter.springweb;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;

/**
 * The methods of {@link HttpHeaders} whose descriptors differ between Spring 6, where it is a {@link Map}, and Spring 7.
 */
public final class PortableHeaders {

    private PortableHeaders() {}

    /** Returns the values of a header; null if it is absent. */
    @SuppressWarnings("unchecked") // The map is a MultiValueMap<String, String>.
    public static @Nullable List<String> get(HttpHeaders headers, String name) {
        return headers instanceof Map<?, ?> spring6 ? (List<String>) spring6.get(name) : headers.get(name);
    }

    /** Removes the headers whose names match. */
    public static void removeIf(HttpHeaders headers, Predicate<String> matches) {
        List<String> names = new ArrayList<>();
        headers.forEach((name, values) -> names.add(name));
        names.stream().filter(matches).forEach(name -> remove(headers, name));
    }

    private static void remove(HttpHeaders headers, String name) {
        if (headers instanceof Map<?, ?> spring6) {
            spring6.remove(name);
        } else {
            headers.remove(name);
        }
    }
}
