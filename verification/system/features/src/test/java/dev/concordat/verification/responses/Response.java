package dev.concordat.verification.responses;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * A response as it has arrived. The body has one character per byte.
 *
 * @param status 0 if nothing has arrived
 * @param intact whether the body has the declared length, or its last chunk
 */
record Response(int status, Map<String, String> headers, String body, boolean intact) {

    private static final String LINE_END = "\r\n";

    /** Reads until the server closes the connection. */
    static Response read(InputStream in, boolean head) throws IOException {
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        try {
            in.transferTo(received);
        } catch (SocketException reset) {
            // The framing shows whether the reset has cut the response.
        }
        String text = received.toString(StandardCharsets.ISO_8859_1);
        int end = text.indexOf(LINE_END + LINE_END);
        if (end < 0) {
            return new Response(0, Map.of(), text, false);
        }
        List<String> lines = text.substring(0, end).lines().toList();
        int status = Integer.parseInt(lines.getFirst().split(" ", -1)[1]);
        Map<String, String> headers = parseHeaders(lines.subList(1, lines.size()));
        String rest = text.substring(end + 2 * LINE_END.length());
        if (head || status == 204 || status == 304) {
            return new Response(status, headers, rest, rest.isEmpty());
        }
        if (headers.containsKey("transfer-encoding")) {
            return joinChunks(status, headers, rest);
        }
        String length = headers.get("content-length");
        return new Response(status, headers, rest, length == null || Long.parseLong(length) == rest.length());
    }

    private static Map<String, String> parseHeaders(List<String> lines) {
        Map<String, String> headers = new TreeMap<>();
        for (String line : lines) {
            String[] field = line.split(":", 2);
            headers.merge(field[0].toLowerCase(Locale.ROOT), field[1].strip(), (first, next) -> first + "," + next);
        }
        return headers;
    }

    private static Response joinChunks(int status, Map<String, String> headers, String chunks) {
        StringBuilder body = new StringBuilder();
        int position = 0;
        for (int end = chunks.indexOf(LINE_END); end >= 0; end = chunks.indexOf(LINE_END, position)) {
            int size = Integer.parseInt(chunks, position, end, 16);
            if (size == 0) {
                return new Response(status, headers, body.toString(), true);
            }
            int start = end + LINE_END.length();
            body.append(chunks, start, Math.min(start + size, chunks.length()));
            position = start + size + LINE_END.length();
        }
        return new Response(status, headers, body.toString(), false);
    }
}
