package dev.concordat.participant.internal.feature.cache;

import java.util.Objects;
import org.springframework.cache.interceptor.CacheEvictOperation;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CachePutOperation;
import org.springframework.cache.interceptor.CacheableOperation;

/** Copies Spring's cache operations. */
final class CacheOperations {

    private CacheOperations() {}

    /** Returns the operation with another name and resolver bean. Spring executes no subclasses, so those stay as they are. */
    static CacheOperation copy(CacheOperation operation, String name, String resolver) {
        CacheOperation.Builder copy;
        switch (operation) {
            case CacheableOperation cacheable
            when operation.getClass() == CacheableOperation.class -> {
                CacheableOperation.Builder builder = new CacheableOperation.Builder();
                builder.setUnless(Objects.requireNonNullElse(cacheable.getUnless(), ""));
                builder.setSync(cacheable.isSync());
                copy = builder;
            }
            case CachePutOperation put
            when operation.getClass() == CachePutOperation.class -> {
                CachePutOperation.Builder builder = new CachePutOperation.Builder();
                builder.setUnless(Objects.requireNonNullElse(put.getUnless(), ""));
                copy = builder;
            }
            case CacheEvictOperation evict
            when operation.getClass() == CacheEvictOperation.class -> {
                CacheEvictOperation.Builder builder = new CacheEvictOperation.Builder();
                builder.setCacheWide(evict.isCacheWide());
                builder.setBeforeInvocation(evict.isBeforeInvocation());
                copy = builder;
            }
            default -> {
                return operation;
            }
        }
        copy.setName(name);
        copy.setCacheResolver(resolver);
        copy.setCacheNames(operation.getCacheNames().toArray(String[]::new));
        copy.setKey(operation.getKey());
        copy.setKeyGenerator(operation.getKeyGenerator());
        copy.setCondition(operation.getCondition());
        return copy.build();
    }
}
