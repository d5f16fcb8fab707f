package dev.concordat.verification.benchmark.tpcc;

import jakarta.persistence.Id;
import jakarta.persistence.MappedSuperclass;
import org.springframework.data.domain.Persistable;

/** A row with an assigned key that is only ever inserted. Without this, Spring Data would query for it first. */
@MappedSuperclass
public abstract class InsertedRow implements Persistable<Long> {

    @Id
    protected long id;

    @Override
    public Long getId() {
        return id;
    }

    @Override
    public boolean isNew() {
        return true;
    }
}
