package dev.concordat.coordinator.web.request;

import java.util.Map;
import java.util.function.Function;

/** Supplies the parsers for the request bodies of one part of the API. Each part has one such bean. */
@FunctionalInterface
public interface BodyReaders {

    /**
     * Returns the parsers, keyed by the body type that a controller declares. A parser returns only validated values.
     */
    Map<Class<?>, Function<JsonFields, ?>> all();
}
