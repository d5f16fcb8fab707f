package dev.concordat.test;

import org.springframework.test.web.servlet.ResultActions;
import org.springframework.test.web.servlet.request.AbstractMockHttpServletRequestBuilder;

/** Performs {@code MockMvc} requests as branches of a {@link CallerTransaction}. */
public interface MockMvcCalls {

    /**
     * Performs a request with the context's {@code MockMvc} bean, or else with one that has only the starter's filters.
     * An asynchronous request is dispatched to its end.
     */
    ResultActions perform(AbstractMockHttpServletRequestBuilder<?> request) throws Exception;
}
