# A home with the sensors and the inverter that the guide names. The inverter is a server of the checks, which
# records each write. There is no default_config, because that needs a network.
homeassistant:
  currency: EUR
  country: IT
frontend:
config:
recorder:
history:
energy:
automation: !include automations.yaml

# rest_command does not start without a network.
shell_command:
  write_inverter: curl --fail --silent --noproxy 127.0.0.1 http://127.0.0.1:8124/{{ register }}/{{ value }}

input_number:
  grid: { min: -6000, max: 6000, step: 10 }
  minimum: { min: 0, max: 100 }
  maximum: { min: 0, max: 100 }

template:
  - sensor:
      - { name: Home energy, unit_of_measurement: kWh, state: "900.5" }
      - { name: PV energy, unit_of_measurement: kWh, state: "1301.25" }
      - { name: Battery level, unit_of_measurement: "%", state: "80" }
  - number:
      - name: Inverter grid setpoint
        unit_of_measurement: W
        min: -6000
        max: 6000
        step: 10
        state: "{{ states('input_number.grid') }}"
        set_value:
          - { action: shell_command.write_inverter, data: { register: grid, value: "{{ value }}" } }
          - { action: input_number.set_value, data: { entity_id: input_number.grid, value: "{{ value }}" } }
      - name: Inverter minimum charge
        unit_of_measurement: "%"
        state: "{{ states('input_number.minimum') }}"
        set_value:
          - { action: shell_command.write_inverter, data: { register: minimum, value: "{{ value }}" } }
          - { action: input_number.set_value, data: { entity_id: input_number.minimum, value: "{{ value }}" } }
      - name: Inverter maximum charge
        unit_of_measurement: "%"
        state: "{{ states('input_number.maximum') }}"
        set_value:
          - { action: shell_command.write_inverter, data: { register: maximum, value: "{{ value }}" } }
          - { action: input_number.set_value, data: { entity_id: input_number.maximum, value: "{{ value }}" } }
