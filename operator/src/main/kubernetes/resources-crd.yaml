# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: mortiseresources.mortise.io
spec:
  group: mortise.io
  names: {kind: MortiseResources, plural: mortiseresources, singular: mortiseresources}
  scope: Namespaced
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - {name: State, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].reason'}
        - {name: Message, type: string, priority: 1, jsonPath: '.status.conditions[?(@.type=="Ready")].message'}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        # Unknown fields are kept at every level that users write, so that the operator reports them.
        openAPIV3Schema:
          description: Topics, users, rules and other resources of a Mortise broker.
          type: object
          x-kubernetes-preserve-unknown-fields: true
          required: [spec]
          properties:
            spec:
              description: >-
                A manifest, as for "mortise apply", with the fields below beside its sections.
                The secrets of users have the form ${secret:NAME:KEY}.
              type: object
              x-kubernetes-preserve-unknown-fields: true
              required: [broker]
              properties:
                broker:
                  description: Either cluster, or url and secret.
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    cluster:
                      description: A MortiseCluster in this namespace.
                      type: string
                    url:
                      description: The address of a broker's listener admin, such as https://mq.example:8080.
                      type: string
                      maxLength: 2000
                    secret:
                      description: A Secret in this namespace with the keys username, password and optionally ca.crt.
                      type: string
                prune:
                  description: Deletes what the spec omits, within its tenant, prefix and sections.
                  type: boolean
                deleteData:
                  description: Allows a lower retention or limit where messages are stored, and lets prune delete what holds messages.
                  type: boolean
                requiredRuleFields:
                  description: >-
                    The fields that every rule must state besides effect and operation, out of host, resource and patternType.
                    Keeps a template's unset value from widening a rule.
                  type: array
                  items: {type: string}
            status:
              type: object
              properties:
                observedGeneration: {type: integer, format: int64}
                conditions:
                  description: Accepted and Ready.
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status]
                    properties:
                      type: {type: string}
                      status: {type: string, enum: ["True", "False", Unknown]}
                      reason: {type: string}
                      message: {type: string}
                      observedGeneration: {type: integer, format: int64}
                      lastTransitionTime: {type: string, format: date-time}
                problems:
                  description: Why the spec is not applied. At most 50.
                  type: array
                  items:
                    type: object
                    properties:
                      field: {type: string}
                      message: {type: string}
                warnings:
                  description: At most 50, for example of topics that pruning has kept.
                  type: array
                  items: {type: string}
                scope:
                  description: The broker, tenant and prefix within which the resource may prune. A wider spec needs a confirmation.
                  type: object
                  required: [tenant, prefix, overlaps]
                  properties:
                    broker:
                      description: The cluster as NAMESPACE/NAME, or the URL.
                      type: string
                    tenant: {type: string}
                    prefix: {type: string}
                    overlaps:
                      description: Resources that have declared something which this one would prune. At most 10.
                      type: array
                      items: {type: string}
                    confirmation:
                      description: The value that the annotation mortise.io/confirm-scope must get to confirm the spec.
                      type: string
