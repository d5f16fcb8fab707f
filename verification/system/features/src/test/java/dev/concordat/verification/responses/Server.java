package dev.concordat.verification.responses;

import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.responses.app.Aftermath;
import dev.concordat.verification.responses.app.HandlerStep;
import dev.concordat.verification.responses.app.Observation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import tools.jackson.databind.json.JsonMapper;

/** A running container. Its client uses a plain socket, because an HTTP client would repeat requests and hide framing errors. */
record Server(Container container, int port) {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** What the handler observed after each step, what its caller received, and what became of the call. */
    record Result(List<Observation> trace, Response response, Aftermath aftermath) {}

    Result runOutside(Program program) {
        return run(program, "");
    }

    Result runInTransaction(Program program) {
        byte[] random = new byte[TransactionId.RANDOM_BYTES];
        ThreadLocalRandom.current().nextBytes(random);
        TransactionHeader header = new TransactionHeader(
                        TransactionId.of(System.currentTimeMillis(), random), TIMEOUT, new BranchId("1"))
                .withRedirectsReported();
        return run(program, TransactionHeader.NAME + ": " + header.format() + ";rules=single-transaction\r\n");
    }

    private Result run(Program program, String headers) {
        Response response =
                send(program.method(), "/run", "X-Steps: " + HandlerStep.format(program.steps()) + "\r\n" + headers);
        Observation[] trace =
                JsonMapper.shared().readValue(send("GET", "/trace", "").body(), Observation[].class);
        Aftermath aftermath = headers.isEmpty()
                ? Aftermath.NONE
                : JsonMapper.shared().readValue(send("GET", "/aftermath", "").body(), Aftermath.class);
        return new Result(List.of(trace), response, aftermath);
    }

    private Response send(String method, String path, String headers) {
        String request = method + " " + path + " HTTP/1.1\r\nHost: localhost\r\n" + headers + "\r\n";
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            // The server then closes the connection after its response, even if that is shorter than it has declared.
            socket.shutdownOutput();
            return Response.read(socket.getInputStream(), method.equals("HEAD"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
