/** Keeps MyBatis's caches and lazy loads out of consistent reads, and undecided changes out of its caches. */
@NullMarked
package dev.concordat.participant.internal.adapter.mybatis;

import org.jspecify.annotations.NullMarked;
