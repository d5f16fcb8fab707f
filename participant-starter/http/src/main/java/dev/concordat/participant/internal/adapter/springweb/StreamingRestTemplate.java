package dev.concordat.participant.internal.adapter.springweb;

import dev.concordat.participant.internal.support.TransparentProxy;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.InterceptingClientHttpRequestFactory;
import org.springframework.web.client.RestTemplate;

/** A template that creates a {@link StreamingRequest} outside transactions, if the starter's interceptor is its only one. */
@SuppressWarnings("removal") // Applications still use RestTemplate.
public final class StreamingRestTemplate extends RestTemplate {

    private StreamingRestTemplate() {}

    /** Returns a proxy of Boot's immutable builder. It builds these templates, and so do the builders that it returns. */
    public static <B> B builtBy(Class<B> type, B builder, BiConsumer<B, RestTemplate> configure) {
        return type.cast(TransparentProxy.ofClass(
                builder,
                call -> {
                    if (call.getMethod().getName().equals("build") && call.getArguments().length == 0) {
                        RestTemplate template = new StreamingRestTemplate();
                        configure.accept(builder, template);
                        return template;
                    }
                    Object result = call.proceed();
                    return type.isInstance(result) ? builtBy(type, type.cast(result), configure) : result;
                },
                undeclared -> {}));
    }

    @Override
    protected ClientHttpRequest createRequest(URI url, HttpMethod method) throws IOException {
        List<ClientHttpRequestInterceptor> chain = new ArrayList<>(getInterceptors());
        if (BranchScope.current().isEmpty()
                && chain.size() == 1
                && chain.get(0) instanceof BranchPropagationInterceptor interceptor
                && getRequestFactory() instanceof InterceptingClientHttpRequestFactory factory) {
            ClientHttpRequest request =
                    StreamingRequest.of(factory.getDelegate().createRequest(url, method), interceptor);
            getClientHttpRequestInitializers().forEach(initializer -> initializer.initialize(request));
            return request;
        }
        return super.createRequest(url, method);
    }
}
