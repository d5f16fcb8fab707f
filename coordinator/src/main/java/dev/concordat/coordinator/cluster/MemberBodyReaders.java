package dev.concordat.coordinator.cluster;

import dev.concordat.coordinator.web.request.BodyReaders;
import dev.concordat.coordinator.web.request.JsonFields;
import dev.concordat.coordinator.web.request.Texts;
import java.util.Map;
import java.util.function.Function;
import org.springframework.stereotype.Component;

/** Parses the bodies of cluster administration requests. */
@Component
final class MemberBodyReaders implements BodyReaders {

    @Override
    public Map<Class<?>, Function<JsonFields, ?>> all() {
        return Map.of(MemberRequest.class, MemberBodyReaders::member, LeaderRequest.class, MemberBodyReaders::leader);
    }

    private static MemberRequest member(JsonFields fields) {
        return new MemberRequest(
                fields.value("raftAddress", NodeValidation::raftAddress),
                fields.value("url", NodeValidation::url),
                fields.value("role", role -> Texts.oneOf(role, "voter", "standby")));
    }

    private static LeaderRequest leader(JsonFields fields) {
        return new LeaderRequest(fields.value("node", NodeValidation::name));
    }
}
