package dev.concordat.protocol.internal.json;

import org.springframework.util.ClassUtils;

/**
 * Selects the Jackson version. If both are present, the one that Spring Boot manages wins: Jackson 3 does not run with
 * the annotations that Spring Boot 3 manages.
 */
final class JacksonVersion {

    static final boolean IS_3 = isPresent("tools.jackson.databind.json.JsonMapper")
            && (isPresent("org.springframework.core.Nullness")
                    || !isPresent("com.fasterxml.jackson.databind.json.JsonMapper"));

    static final Json WIRE = IS_3 ? Jackson3Json.wire() : Jackson2Json.wire();

    private JacksonVersion() {}

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, JacksonVersion.class.getClassLoader());
    }
}
