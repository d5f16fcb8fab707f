package dev.concordat.participant.internal.adapter.eclipselink;

import dev.concordat.participant.internal.feature.snapshot.PendingLoads;
import org.springframework.beans.BeanWrapperImpl;

/** Recognizes EclipseLink's indirections that are not loaded yet. */
public final class EclipseLinkLoads implements PendingLoads {

    @Override
    public boolean hasPendingLoad(Object value) {
        String type = value.getClass().getName();
        return type.startsWith("org.eclipse.persistence.")
                && type.contains(".indirection.")
                && Boolean.FALSE.equals(new BeanWrapperImpl(value).getPropertyValue("instantiated"));
    }
}
