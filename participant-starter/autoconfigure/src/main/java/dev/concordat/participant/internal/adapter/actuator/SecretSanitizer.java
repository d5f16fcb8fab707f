package dev.concordat.participant.internal.adapter.actuator;

import java.util.List;
import java.util.regex.Pattern;
import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;

/** Hides the propagation secrets even with {@code show-values}, also in the variable or command line that supplies them. */
public final class SecretSanitizer implements SanitizingFunction {

    private static final Pattern KEY = Pattern.compile("(?i)concordat.propagation.secrets");

    private final List<String> secrets;

    public SecretSanitizer(List<String> secrets) {
        this.secrets = secrets;
    }

    @Override
    public SanitizableData apply(SanitizableData data) {
        String value = String.valueOf(data.getValue());
        return KEY.matcher(data.getKey() + "=" + value).find()
                        || secrets.stream().anyMatch(value::contains)
                ? data.withSanitizedValue()
                : data;
    }
}
