package dev.concordat.coordinator.web.problem;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.util.stream.Stream;
import org.apache.catalina.connector.ClientAbortException;
import org.apache.coyote.CloseNowException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.http.converter.HttpMessageNotWritableException;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.web.context.request.async.AsyncRequestNotUsableException;
import tools.jackson.databind.json.JsonMapper;

class ProblemAdviceTest {

    private final ProblemAdvice advice = new ProblemAdvice(new ProblemWriter(new JsonMapper(), new HistoryLink(false)));
    private final MockHttpServletResponse response = new MockHttpServletResponse();

    static Stream<Exception> disconnects() {
        return Stream.of(
                new ClientAbortException(new IOException("Broken pipe")),
                new CloseNowException("The client has reset the HTTP/2 stream"),
                new HttpMessageNotWritableException(
                        "Could not write JSON", new AsyncRequestNotUsableException("closed")));
    }

    static Stream<Exception> failuresOfOtherConnections() {
        return Stream.of(
                new IllegalStateException(new SQLException("An I/O error occurred", new EOFException())),
                new UncheckedIOException(new IOException("Broken pipe")),
                new IOException("Connection reset by peer"));
    }

    @ParameterizedTest
    @MethodSource("disconnects")
    void disconnectedClientGetsNoProblem(Exception failure) throws IOException {
        advice.handle(failure, new MockHttpServletRequest(), response);

        assertThat(response.getContentAsString()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("failuresOfOtherConnections")
    void anotherBrokenConnectionIsAnInternalError(Exception failure) throws IOException {
        advice.handle(failure, new MockHttpServletRequest(), response);

        assertThat(response.getContentAsString()).contains("internal-error");
    }
}
