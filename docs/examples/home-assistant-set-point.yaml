blueprint:
  name: Wattmesh set-point
  description: >-
    Passes a Wattmesh node's grid set-point and charge limits to an inverter, in the unit, step and range of each
    entity. Returns to self-consumption when the node's sensors are unavailable or Home Assistant shuts down.
  domain: automation
  homeassistant:
    min_version: 2024.10.0
  input:
    setpoint_sensor:
      name: Wattmesh grid set-point
      selector: { entity: { filter: { domain: sensor, integration: mqtt } } }
    floor_sensor:
      name: Wattmesh battery floor
      selector: { entity: { filter: { domain: sensor, integration: mqtt } } }
    cap_sensor:
      name: Wattmesh battery cap
      selector: { entity: { filter: { domain: sensor, integration: mqtt } } }
    grid_entity:
      name: Inverter's grid set-point
      description: In W or kW. A positive value must mean import from the grid.
      selector: { entity: { filter: { domain: number } } }
    minimum_entity:
      name: Inverter's minimum charge
      description: In %, Wh or kWh.
      selector: { entity: { filter: { domain: number } } }
    maximum_entity:
      name: Inverter's maximum charge
      description: In %, Wh or kWh.
      selector: { entity: { filter: { domain: number } } }
    capacity:
      name: Battery capacity
      selector: { number: { min: 500, max: 1000000, unit_of_measurement: Wh, mode: box } }
    reserve:
      name: Backup reserve
      default: 10
      selector: { number: { min: 0, max: 100, unit_of_measurement: "%" } }
    rewrite:
      name: Write unchanged values again
      description: For an inverter that drops commands after a timeout. Leave it off if writes go to flash memory.
      default: false
      selector: { boolean: {} }

mode: queued
max_exceeded: silent

triggers:
  - trigger: state
    entity_id:
      - !input setpoint_sensor
      - !input floor_sensor
      - !input cap_sensor
  - trigger: time_pattern
    seconds: "/20"
  - trigger: homeassistant
    event: shutdown
    id: shutdown

actions:
  - variables:
      setpoint_sensor: !input setpoint_sensor
      floor_sensor: !input floor_sensor
      cap_sensor: !input cap_sensor
      grid_entity: !input grid_entity
      minimum_entity: !input minimum_entity
      maximum_entity: !input maximum_entity
      capacity: !input capacity
      reserve: !input reserve
      rewrite: !input rewrite
      # The size of each known unit, in W or Wh. A sensor's unit can be changed in Home Assistant too.
      power_units: { W: 1, kW: 1000 }
      charge_units: "{{ {'%': capacity / 100, 'Wh': 1, 'kWh': 1000} }}"
      refused: >-
        {% for entity in [setpoint_sensor, floor_sensor, cap_sensor, grid_entity, minimum_entity, maximum_entity] %}
        {%- set units = power_units if entity in [setpoint_sensor, grid_entity] else charge_units %}
        {%- set unit = state_attr(entity, 'unit_of_measurement') %}
        {%- if states(entity) != 'unavailable' and unit not in units -%}
        {{ entity }} needs the unit {{ units | join(' or ') }}, but has {{ unit or 'none' }}.
        {% endif %}{% endfor %}
      live: "{{ not refused and trigger.id | default('') != 'shutdown' }}"
      reserve_wh: "{{ capacity * reserve / 100 }}"

  - if: "{{ refused != '' }}"
    then:
      - action: persistent_notification.create
        data:
          notification_id: wattmesh_set_point
          title: Wattmesh does not control the battery
          message: "{{ refused }} Choose another entity in the automation, or correct its unit."

  - repeat:
      for_each:
        - { entity: "{{ grid_entity }}", sensor: "{{ setpoint_sensor }}", idle: 0 }
        - { entity: "{{ minimum_entity }}", sensor: "{{ floor_sensor }}", idle: 0 }
        - { entity: "{{ maximum_entity }}", sensor: "{{ cap_sensor }}", idle: "{{ capacity }}" }
      sequence:
        - variables:
            entity: "{{ repeat.item.entity }}"
            sensor: "{{ repeat.item.sensor }}"
            units: "{{ power_units if entity == grid_entity else charge_units }}"
            scale: "{{ units.get(state_attr(entity, 'unit_of_measurement'), 0) }}"
        - if: "{{ scale > 0 and states(entity) != 'unavailable' }}"
          then:
            - variables:
                wanted: >-
                  {{ states(sensor) | float * units[state_attr(sensor, 'unit_of_measurement')]
                  if live and has_value(sensor) else repeat.item.idle }}
                step: "{{ state_attr(entity, 'step') | float(0) or 1 / scale }}"
                # The reserve rounds up, so that a coarse step does not cut into it.
                value: >-
                  {% set steps = (wanted / scale / step) | round %}
                  {% set reserved = (reserve_wh / scale / step) | round(6) | round(0, 'ceil') %}
                  {% set rounded = step * (steps if entity == grid_entity else [steps, reserved] | max) %}
                  {{ ([state_attr(entity, 'min'), rounded | round(6), state_attr(entity, 'max')] | sort)[1] }}
            - if: "{{ rewrite or not has_value(entity) or (states(entity) | float - value) | abs > step / 2 }}"
              then:
                - action: number.set_value
                  continue_on_error: true
                  target:
                    entity_id: "{{ entity }}"
                  data:
                    value: "{{ value }}"
