package dev.concordat.verification.support;

import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Describes gRPC methods whose messages are strings, so that tests need no generated code. */
public final class TextMethods implements MethodDescriptor.Marshaller<String> {

    public static MethodDescriptor<String, String> of(MethodType type, String name) {
        return MethodDescriptor.newBuilder(new TextMethods(), new TextMethods())
                .setType(type)
                .setFullMethodName(name)
                .build();
    }

    @Override
    public InputStream stream(String text) {
        return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public String parse(InputStream stream) {
        try {
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
