package dev.concordat.coordinator.lra;

import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Objects;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;

/** Reads requests and builds responses. Media types are not negotiated, because clients accept JSON but parse text. */
final class LraHttp {

    private LraHttp() {}

    static ResponseEntity.BodyBuilder text(int status) {
        return ResponseEntity.status(status).contentType(MediaType.TEXT_PLAIN);
    }

    static <T> ResponseEntity<T> json(T body) {
        return ResponseEntity.ok().contentType(MediaType.APPLICATION_JSON).body(body);
    }

    /** Returns all values of a header, separated by commas; empty if there are none. */
    static String header(HttpServletRequest request, String name) {
        return String.join(",", Collections.list(request.getHeaders(name)));
    }

    /** Returns the participant data. Callbacks would replace control characters, as which many UTF-8 bytes arrive. */
    static String participantData(HttpServletRequest request) {
        String data = header(request, LraHeaders.PARTICIPANT_DATA);
        if (data.chars().anyMatch(character -> character != '\t' && Character.isISOControl(character))) {
            throw LraException.invalid(
                    "Participant data must be ISO-8859-1 text: encode other data, for example as Base64.");
        }
        return data;
    }

    static String parameter(HttpServletRequest request, String name) {
        return Objects.requireNonNullElse(request.getParameter(name), "");
    }

    /** Returns the {@code Link} header, or else the body. */
    static String links(HttpServletRequest request) throws IOException {
        String header = header(request, HttpHeaders.LINK);
        String body = new String(request.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        // Camel sends both, and its HTTP client replaces the header's non-ASCII characters.
        return header.isEmpty() || header.equals(body.replaceAll("\\P{ASCII}", "?")) ? body : header;
    }

    /** Returns the deadline that the parameter {@code TimeLimit} requests. */
    static long deadline(HttpServletRequest request, long now) {
        String text = parameter(request, "TimeLimit");
        if (!text.matches("[0-9]{0,19}")) {
            throw LraException.invalid("TimeLimit must be a number of milliseconds, or 0 for no limit.");
        }
        long millis = new BigInteger("0" + text)
                .min(BigInteger.valueOf(Lra.NEVER - now))
                .longValue();
        return millis == 0 ? Lra.NEVER : now + millis;
    }
}
