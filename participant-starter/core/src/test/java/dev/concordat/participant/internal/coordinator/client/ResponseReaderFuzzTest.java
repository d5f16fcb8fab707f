package dev.concordat.participant.internal.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests that damaged responses are parsed or rejected with an IOException, in the same way however the network splits them. */
class ResponseReaderFuzzTest {

    private static final List<String> RESPONSES = List.of(
            "HTTP/1.1 200 OK|Content-Length: 7|X: a|X: b||{\"a\":1}",
            "HTTP/1.1 200 OK|Transfer-Encoding: chunked||1;x=y|a|A|0123456789|0|T: v||",
            "HTTP/1.1 103 Early Hints||HTTP/1.1 204 No Content|Connection: close||",
            "HTTP/1.0 503 Unavailable||until the end");
    private static final String[] PIECES =
            ("| \r \n : ; - + 0 \0 é 2147483647 2147483648 7fffffff ffffffff 99999999999 Content-Length:1| Transfer-Encoding:chunked| "
                            + "x".repeat(3_000))
                    .split(" ", -1);

    @Test
    void resultDoesNotDependOnSplitsAndTimeouts() {
        int inputs = Integer.getInteger("fuzz.inputs", 20_000 * Integer.getInteger("test.factor", 1));
        long first = Long.getLong("fuzz.seed", 1);
        int accepted = 0;
        for (long seed = first; seed < first + inputs; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            byte[] message = mutated(random);
            try {
                Optional<List<Object>> whole = read(new ByteArrayInputStream(message)::read);
                assertThat(read(inPieces(message, random))).isEqualTo(whole);
                accepted += whole.isPresent() ? 1 : 0;
            } catch (RuntimeException | AssertionError failure) {
                throw new AssertionError("Replay with -Dfuzz.inputs=1 -Dfuzz.seed=" + seed, failure);
            }
        }
        assertThat(accepted).isBetween(inputs / 20, inputs - inputs / 20);
    }

    private static byte[] mutated(SplittableRandom random) {
        StringBuilder text = new StringBuilder(RESPONSES.get(random.nextInt(RESPONSES.size())));
        for (int i = random.nextInt(4); i > 0; i--) {
            int at = random.nextInt(text.length());
            text.replace(
                    at, at + random.nextInt(4), random.nextInt(4) == 0 ? "" : PIECES[random.nextInt(PIECES.length)]);
        }
        byte[] bytes = text.toString().replace("|", "\r\n").getBytes(StandardCharsets.UTF_8);
        return random.nextInt(8) == 0 ? Arrays.copyOf(bytes, random.nextInt(bytes.length)) : bytes;
    }

    private static ResponseReader.Source inPieces(byte[] message, SplittableRandom random) {
        ByteArrayInputStream in = new ByteArrayInputStream(message);
        return (into, offset, length) -> {
            if (random.nextInt(4) == 0) {
                throw new SocketTimeoutException();
            }
            return in.read(into, offset, Math.min(length, 1 + random.nextInt(1 + message.length / 8)));
        };
    }

    /** Returns empty for a rejected response. */
    private static Optional<List<Object>> read(ResponseReader.Source source) {
        ResponseReader reader = new ResponseReader(source);
        while (true) {
            try {
                NodeResponse response = reader.read();
                return Optional.of(List.of(response.status(), response.headers(), response.body()));
            } catch (IOException e) {
                if (!(e instanceof SocketTimeoutException)) {
                    return Optional.empty();
                }
            }
        }
    }
}
