package dev.concordat.participant.internal.adapter.servlet;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResponseBodyTest {

    @ParameterizedTest
    @ValueSource(ints = {0, 1, ResponseBody.MEMORY_LIMIT, ResponseBody.MEMORY_LIMIT + 1, 3_500_001})
    void returnsExactlyTheBytesSinceItWasCleared(int size) throws IOException {
        byte[] content = new byte[size];
        new Random(size).nextBytes(content);
        ResponseBody body = new ResponseBody(() -> true);
        body.write(new byte[2 * ResponseBody.MEMORY_LIMIT]);
        body.clear();

        for (int offset = 0; offset < size; offset += 7_001) {
            body.write(content, offset, Math.min(7_001, size - offset));
        }

        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        body.writeTo(sent);
        assertThat(sent.toByteArray()).isEqualTo(content);
        assertThat(body.size()).isEqualTo(size);
        body.clear();
    }

    @Test
    void writesNothingAfterTheLastByte() throws IOException {
        int size = 2 * ResponseBody.MEMORY_LIMIT;
        ResponseBody body = new ResponseBody(() -> false);
        body.write(new byte[size]);
        ByteArrayOutputStream sent = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                assertThat(size()).isLessThan(size);
                super.write(bytes, offset, length);
            }
        };

        body.writeTo(sent);

        assertThat(sent.size()).isEqualTo(size);
        body.clear();
    }
}
