package dev.concordat.coordinator.cluster;

import dev.concordat.coordinator.web.request.BodyReaders;
import dev.concordat.coordinator.web.request.Durations;
import dev.concordat.coordinator.web.request.JsonFields;
import dev.concordat.coordinator.web.request.Parameters;
import dev.concordat.coordinator.web.request.Texts;
import dev.concordat.protocol.Limits;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.springframework.stereotype.Component;

/** Parses the bodies of cluster administration requests. */
@Component
final class MemberBodyReaders implements BodyReaders {

    @Override
    public Map<Class<?>, Function<JsonFields, ?>> all() {
        return Map.of(
                MemberRequest.class,
                MemberBodyReaders::member,
                LeaderRequest.class,
                MemberBodyReaders::leader,
                RewindRequest.class,
                MemberBodyReaders::rewind);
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

    private static RewindRequest rewind(JsonFields fields) {
        return new RewindRequest(
                Objects.requireNonNull(Parameters.instant("now", fields.rawText("now"))),
                fields.value("wrongFor", Durations::parse),
                fields.optionalDuration("margin", Limits.MAX_AHEAD.multipliedBy(3)));
    }
}
