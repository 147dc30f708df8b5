package io.cyxcloud.placement.row;

import io.cyxcloud.events.bucket.BucketRules;

/** An object partition's copy of a bucket's rules. */
public record RulesRow(BucketRules rules) {}
