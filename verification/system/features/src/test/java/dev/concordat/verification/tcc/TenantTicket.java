package dev.concordat.verification.tcc;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Version;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.ParamDef;
import org.hibernate.annotations.TenantId;
import org.jspecify.annotations.Nullable;

/** An entity with a generated id, a version, a tenant and a filter. */
@Entity(name = "Ticket")
@FilterDef(name = "inState", parameters = @ParamDef(name = "state", type = String.class))
@Filter(name = "inState", condition = "state = :state")
public class TenantTicket {
    @Id
    @GeneratedValue(strategy = GenerationType.IDENTITY)
    public @Nullable Long id;

    @Version
    public @Nullable Long version;

    @TenantId
    public @Nullable String tenant;

    public String state = "new";
}
