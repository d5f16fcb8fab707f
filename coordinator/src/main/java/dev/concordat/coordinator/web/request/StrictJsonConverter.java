package dev.concordat.coordinator.web.request;

import dev.concordat.coordinator.web.problem.Problem;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpInputMessage;
import org.springframework.http.HttpOutputMessage;
import org.springframework.http.MediaType;
import org.springframework.http.converter.HttpMessageConverter;

/** Reads controllers' request bodies with {@link StrictJson}. Thread-safe. */
public final class StrictJsonConverter implements HttpMessageConverter<Object> {

    private final StrictJson json;

    public StrictJsonConverter(StrictJson json) {
        this.json = json;
    }

    @Override
    public boolean canRead(Class<?> type, @Nullable MediaType mediaType) {
        return json.supports(type) && mediaType != null && isJson(mediaType);
    }

    /** Matches JSON in any charset, because Spring would otherwise fall back to a lenient converter. */
    private static boolean isJson(MediaType type) {
        return type.getType().equals("application")
                && (type.getSubtype().equals("json") || type.getSubtype().endsWith("+json"));
    }

    @Override
    public boolean canWrite(Class<?> type, @Nullable MediaType mediaType) {
        return false;
    }

    @Override
    public List<MediaType> getSupportedMediaTypes() {
        return List.of(MediaType.APPLICATION_JSON);
    }

    @Override
    public Object read(Class<?> type, HttpInputMessage message) throws IOException {
        MediaType mediaType = message.getHeaders().getContentType();
        Charset charset = mediaType == null ? null : mediaType.getCharset();
        if (charset != null && !charset.equals(StandardCharsets.UTF_8)) {
            throw Problem.UNSUPPORTED_MEDIA_TYPE.because("JSON is sent in UTF-8: leave out the charset.");
        }
        return json.read(type, message.getBody().readAllBytes());
    }

    @Override
    public void write(Object value, @Nullable MediaType type, HttpOutputMessage message) {
        throw new UnsupportedOperationException("only reads");
    }
}
