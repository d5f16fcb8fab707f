package dev.concordat.verification.services.client;

import feign.Capability;
import feign.Feign;
import feign.RequestLine;
import feign.Retryer;
import feign.Target;
import java.net.URI;
import org.springframework.beans.factory.ObjectProvider;

/** Builds its client as Spring Cloud OpenFeign does: with all capability beans, and without retries. */
final class FeignCalls implements Calls {

    interface Api {
        @RequestLine("POST")
        String post(URI url, String body);
    }

    private final Api api;

    FeignCalls(ObjectProvider<Capability> capabilities) {
        Feign.Builder builder = Feign.builder().retryer(Retryer.NEVER_RETRY);
        capabilities.forEach(builder::addCapability);
        api = builder.target(Target.EmptyTarget.create(Api.class));
    }

    @Override
    public String call(URI url) {
        return api.post(url, "body");
    }
}
