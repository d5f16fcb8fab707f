/** Adapts Hibernate's sessions, proxies, tenants, caches and commit hooks to branches and consistent reads, and detects lost updates. */
@NullMarked
package dev.concordat.participant.internal.adapter.hibernate;

import org.jspecify.annotations.NullMarked;
