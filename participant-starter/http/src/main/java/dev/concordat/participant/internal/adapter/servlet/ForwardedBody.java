package dev.concordat.participant.internal.adapter.servlet;

import jakarta.servlet.ServletInputStream;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletRequestWrapper;
import jakarta.servlet.http.HttpServletRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.util.StringUtils;

/**
 * The body of a call that is about to be forwarded.
 *
 * @param length negative if it is unknown
 */
record ForwardedBody(InputStream content, long length) {

    /** A body up to this size is read before the holder is called, so that a missing part is a clean refusal. */
    private static final int CHECKED_BYTES = 64 * 1024;

    /**
     * Returns the request's body, or the same form if the container has parsed it for an earlier filter.
     *
     * @throws IllegalArgumentException if a filter has consumed any other body
     */
    static ForwardedBody of(HttpServletRequest request) throws IOException {
        long length = request.getContentLengthLong();
        boolean chunked = request.getHeader(HttpHeaders.TRANSFER_ENCODING) != null;
        // An HTTP/2 request can have a body without declaring it.
        if (length == 0 || (length < 0 && !chunked && !request.getProtocol().startsWith("HTTP/2"))) {
            return of(new byte[0]);
        }
        ServletInputStream stream = open(request);
        boolean wasRead = length < 0 && chunked && stream.isFinished();
        int checked = length < 0 ? 1 : CHECKED_BYTES;
        byte[] start = stream.readNBytes(checked);
        if (start.length == checked) {
            return new ForwardedBody(new SequenceInputStream(new ByteArrayInputStream(start), stream), length);
        }
        if (start.length == length) {
            return of(start);
        }
        String form =
                start.length == 0 && hasType(request, MediaType.APPLICATION_FORM_URLENCODED_VALUE) ? form(request) : "";
        if (form.isEmpty() && (length > 0 || wasRead || hasType(request, "multipart/"))) {
            throw consumed(null);
        }
        return of(form.getBytes(StandardCharsets.US_ASCII));
    }

    private static ForwardedBody of(byte[] content) {
        return new ForwardedBody(new ByteArrayInputStream(content), content.length);
    }

    private static ServletInputStream open(HttpServletRequest request) throws IOException {
        try {
            return request.getInputStream();
        } catch (IllegalStateException readerWasUsed) {
            throw consumed(readerWasUsed);
        }
    }

    private static IllegalArgumentException consumed(@Nullable Throwable cause) {
        return new IllegalArgumentException(
                "an earlier filter has read or changed its body. Give that filter an order above Ordered.HIGHEST_PRECEDENCE + 10",
                cause);
    }

    private static boolean hasType(HttpServletRequest request, String prefix) {
        return StringUtils.startsWithIgnoreCase(request.getContentType(), prefix);
    }

    /** Uses the container's parameters, because the holder's filters wrap them again. It lists the query's values first. */
    private static String form(HttpServletRequest request) {
        Charset charset = Charset.forName(Objects.requireNonNullElse(request.getCharacterEncoding(), "ISO-8859-1"));
        List<String> inQuery = Stream.of(
                        Objects.requireNonNullElse(request.getQueryString(), "").split("&"))
                .map(pair -> URLDecoder.decode(pair.split("=", 2)[0], StandardCharsets.UTF_8))
                .toList();
        return containerRequest(request).getParameterMap().entrySet().stream()
                .flatMap(parameter -> Stream.of(parameter.getValue())
                        .skip(Collections.frequency(inQuery, parameter.getKey()))
                        .map(value -> URLEncoder.encode(parameter.getKey(), charset) + "="
                                + URLEncoder.encode(value, charset)))
                .collect(Collectors.joining("&"));
    }

    private static ServletRequest containerRequest(ServletRequest request) {
        return request instanceof ServletRequestWrapper wrapper ? containerRequest(wrapper.getRequest()) : request;
    }
}
