package dev.concordat.participant.internal.adapter.mybatis;

import dev.concordat.participant.internal.feature.snapshot.PendingLoads;
import java.util.Map;

/** Recognizes MyBatis's result proxies whose lazy properties are not loaded yet. */
public final class MyBatisLoads implements PendingLoads {

    @Override
    public boolean hasPendingLoad(Object value) {
        Object handler = value.getClass().getName().contains("_$$_jvst") ? MyBatisMember.HANDLER.get(value) : null;
        return handler != null
                && handler.getClass().getName().startsWith("org.apache.ibatis.")
                && MyBatisMember.LOADS.get(MyBatisMember.LOADER.get(handler)) instanceof Map<?, ?> loaders
                && !loaders.isEmpty();
    }
}
