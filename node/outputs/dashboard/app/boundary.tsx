/** Contains a rendering error. A `fallback` message replaces the default one and its retry button. */
import { Component, type ReactNode } from 'react';
import { messages } from '../messages.ts';

/** React error boundaries must be class components. */
export class Boundary extends Component<
  { children: ReactNode; fallback?: string },
  { failed: string | null }
> {
  override state: { failed: string | null } = { failed: null };

  static getDerivedStateFromError(error: unknown): { failed: string } {
    return { failed: error instanceof Error ? error.message : String(error) };
  }

  override render(): ReactNode {
    const { failed } = this.state;
    if (failed === null) return this.props.children;
    return (
      <div className="notice bad" role="alert">
        <p>{this.props.fallback ?? messages.app.crashed}</p>
        <p className="quiet">{failed}</p>
        {this.props.fallback === undefined && (
          <button type="button" onClick={() => this.setState({ failed: null })}>
            {messages.app.tryAgain}
          </button>
        )}
      </div>
    );
  }
}
